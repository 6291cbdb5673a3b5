<?xml version="1.0" encoding="UTF-8"?>
<!-- Part of VariedApplication. Spring knows the type of neither factory before it has created that factory. -->
<beans xmlns="http://www.springframework.org/schema/beans"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans https://www.springframework.org/schema/beans/spring-beans.xsd">

  <bean id="targetInXml" class="io.holdfast.lock.spring.core.autoconfigure.VariedApplication$Part"/>

  <bean id="invokerInXml" class="org.springframework.beans.factory.config.MethodInvokingFactoryBean">
    <property name="targetObject" ref="targetInXml"/>
    <property name="targetMethod" value="toString"/>
  </bean>

  <bean id="factoryInXml" class="io.holdfast.lock.spring.core.autoconfigure.VariedApplication$UntypedFactory"/>
</beans>
